/* Reads the large payloads that Python compresses before it puts them in a page. */

/** Decode base64-encoded, zlib-compressed JSON, as Python's `pack` writes it. */
export async function unpack<T>(text: string): Promise<T> {
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length).map((_, i) => binary.charCodeAt(i));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
  return new Response(stream).json();
}
