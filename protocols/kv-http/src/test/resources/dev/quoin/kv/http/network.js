// Stands between the console and the real node, so that a test can delay or lose responses.
const realFetch = window.fetch;
window.network = {
  // The responses to requests that match this, such as 'PUT', wait in `held`.
  holding: null,
  held: [],
  inFlight: 0,
  errors: [],

  /** Delivers or loses the response at an index, if there is one. */
  release(index, isLost) {
    this.held.splice(index, 1)[0]?.(isLost);
  },
};
window.fetch = async (path, options) => {
  const isHeld = network.holding !== null && new RegExp(network.holding).test(`${options.method} ${path}`);
  network.inFlight++;
  try {
    const response = await realFetch(path, options);
    const body = await response.arrayBuffer();
    if (isHeld && await new Promise((resolve) => network.held.push(resolve))) {
      throw new TypeError('the response was lost');
    }
    // The console then finishes its work in this task, before a test can look.
    return {
      ok: response.ok, status: response.status, headers: response.headers, arrayBuffer: async () => body,
    };
  } finally {
    network.inFlight--;
  }
};
addEventListener('error', (event) => network.errors.push(event.message));
addEventListener('unhandledrejection', (event) => network.errors.push(String(event.reason?.stack ?? event.reason)));
addEventListener('securitypolicyviolation', (event) => network.errors.push(event.violatedDirective));
