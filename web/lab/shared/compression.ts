/* Compressed JSON as text, which holds the large payloads in a page, and the run in a link. */

/** Encode data as zlib-compressed JSON in base64, as Python's `pack` does. */
export async function pack(data: unknown) {
  const stream = new Blob([JSON.stringify(data)]).stream();
  const response = new Response(stream.pipeThrough(new CompressionStream("deflate")));
  const bytes = new Uint8Array(await response.arrayBuffer());
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

/** Decode base64-encoded, zlib-compressed JSON, as Python's `pack` writes it. */
export async function unpack<T>(text: string): Promise<T> {
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length).map((_, i) => binary.charCodeAt(i));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
  return new Response(stream).json();
}
