// The engine: schism itself, as WebAssembly.

/** The global object, to which Go's runtime and the engine add their functions. @type {any} */
const goGlobals = globalThis;

/** Waits until the page is read to its end, where the program is. What is before it is shown by then. */
async function wholePage() {
  if (document.readyState === 'loading')
    await new Promise((done) => document.addEventListener('DOMContentLoaded', done));
}

/** Reads the program out of the page, or from the server that the page came from. */
async function program() {
  const element = /** @type {HTMLElement} */ (document.getElementById('program'));
  if (element.dataset.url) return WebAssembly.compileStreaming(fetch(element.dataset.url));
  const text = atob(element.textContent);
  const packed = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) packed[i] = text.charCodeAt(i);
  const unpacked = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return WebAssembly.compileStreaming(new Response(unpacked, { headers: { 'Content-Type': 'application/wasm' } }));
}

/** Calls a function of the engine, and throws its error. @param {string} name @param {object} question */
function consult(name, question) {
  const answer = JSON.parse(goGlobals[name](JSON.stringify(question)));
  if (answer.error) throw new Error(answer.error);
  return answer;
}

/**
 * Starts the engine. Its run returns the film of an experiment, with its grade if it tries to solve a challenge;
 * open returns the recording of a case, with another schedule if there is one.
 */
export async function startEngine() {
  await wholePage();
  const go = new goGlobals.Go();
  go.run(await WebAssembly.instantiate(await program(), go.importObject));
  return {
    run: (/** @type {object} */ experiment) => consult('schismRun', experiment),
    open: (/** @type {string} */ text, /** @type {?string} */ schedule = null) =>
      consult('schismOpen', { case: text, schedule }),
  };
}
