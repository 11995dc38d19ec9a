format: jb-book
root: book/00_intro
parts:
  - caption: Chapters
    numbered: 1
    chapters:
      - file: book/01_consensus
      - file: book/02_voting
      - file: book/03_flp
      - file: book/04_paxos
      - file: book/05_replication
        sections:
          - file: book/05a_raft_rules
          - file: book/05b_building_on_the_log
  - caption: Playgrounds
    chapters:
      - file: book/derive_paxos
      - file: book/raft_playground
      - file: book/your_protocol
  - caption: Going deeper
    chapters:
      - file: book/deeper/flp_proof
      - file: book/deeper/around_flp
      - file: book/deeper/quorums
      - file: book/deeper/byzantine
      - file: book/deeper/raft_safety
      - file: book/deeper/raft_production
      - file: book/deeper/real_processes
      - file: book/deeper/real_failures
      - file: book/deeper/checking
  - caption: Practice
    chapters:
      - file: book/challenges
      - file: book/posttest
  - caption: How-to guides
    chapters:
      - file: book/how_to/analyze_a_run
      - file: book/how_to/check_linearizability
      - file: book/how_to/use_more_cores
      - file: book/how_to/teach_a_class
      - file: book/how_to/publish_your_copy
  - caption: Reference
    chapters:
      - file: book/reference/paxos_summary
      - file: book/reference/raft_summary
      - file: book/reference/raft_source
      - file: book/glossary
      - file: book/reference/api
        sections:
          - file: book/reference/api/model
          - file: book/reference/api/checker
          - file: book/reference/api/protocols
          - file: book/reference/api/runtime
          - file: book/reference/api/widgets
          - file: book/reference/api/system_model
          - file: book/reference/api/rules
          - file: book/reference/api/limits
          - file: book/reference/api/environments
      - file: book/references
