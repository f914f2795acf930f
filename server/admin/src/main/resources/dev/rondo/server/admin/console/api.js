// Asks the node. All addresses are relative, so the console works below any path of a proxy.

const TIMEOUT_MILLIS = 2500;
const TOKEN = `rondo-token ${location.pathname}`;

/** A request that failed; the status is 0 if the node did not answer. */
export class Failure extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Turns the field names of Rondo's JSON, such as free-bytes, into freeBytes. */
function camelCase(value) {
  if (Array.isArray(value)) return value.map(camelCase);
  if (typeof value !== 'object') return value;
  const object = {};
  for (const name in value) {
    object[name.replace(/-(.)/g, (_, letter) => letter.toUpperCase())] = camelCase(value[name]);
  }
  return object;
}

async function request(address, options) {
  let response, body;
  try {
    response = await fetch(`api/${address}`, {
      ...options,
      headers: {'Rondo-Token': sessionStorage.getItem(TOKEN) ?? ''},
      signal: AbortSignal.timeout(options?.patient ? 4 * TIMEOUT_MILLIS : TIMEOUT_MILLIS),
    });
    body = await response.json();
  } catch {
    throw new Failure(0, 'The node that serves this page does not answer.');
  }
  if (!response.ok) throw new Failure(response.status, body.error);
  return camelCase(body);
}

/** The verdict must not be old, so its request gives up early. */
export const getOverview = () => request('overview');

export const get = (name, fields = {}) => request(`${name}?${new URLSearchParams(fields)}`, {patient: true});

export async function logIn(user, password) {
  const {token} = await request('login', {method: 'POST', body: new URLSearchParams({user, password}), patient: true});
  sessionStorage.setItem(TOKEN, token);
}

export const forgetLogin = () => sessionStorage.removeItem(TOKEN);

export async function logOut() {
  try {
    await request('logout', {method: 'POST'});
  } finally {
    forgetLogin();
  }
}
