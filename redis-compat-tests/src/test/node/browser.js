// Drives headless Chromium for a test: node browser.js CHROMIUM PORT. Each line of the input is a
// command, a tab and its argument, and gets one line as its answer. The browser reaches
// the console on PORT only through a reverse proxy, below a path.
import {once} from 'node:events';
import http from 'node:http';
import readline from 'node:readline';
import {chromium} from 'playwright-core';

const [executablePath, port] = process.argv.slice(2);
const PATH = '/tools/rondo/';

const proxy = http.createServer((request, response) => {
  if (!request.url.startsWith(PATH)) return response.writeHead(404).end();
  const {method, headers} = request;
  request.pipe(http
    .request({host: '127.0.0.1', port, path: request.url.slice(PATH.length - 1), method, headers}, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, answer.headers)))
    .on('error', () => response.destroy()));
});
await once(proxy.listen(0, '127.0.0.1'), 'listening');
const home = `http://127.0.0.1:${proxy.address().port}${PATH}`;

const browser = await chromium.launch({
  executablePath,
  args: ['--disable-gpu', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});
const page = await browser.newPage();
page.setDefaultTimeout(60_000);

const problems = [];
page.on('pageerror', (error) => problems.push(error.stack));
page.on('request', (request) => request.url().startsWith(home) || problems.push(`loads ${request.url()}`));
page.on('console', (message) => /Content Security Policy|Trusted/.test(message.text()) && problems.push(message.text()));

const commands = {
  open: async (hash) => void (await page.goto(home + hash)),
  type: (text) => page.keyboard.type(text),
  press: (key) => page.keyboard.press(key),
  width: (pixels) => page.setViewportSize({width: Number(pixels), height: 800}),
  await: (selector) => page.locator(selector).first().waitFor(),
  texts: async (selector) => (await page.locator(selector).allTextContents()).join('\t'),
  evaluate: (expression) => page.evaluate(expression),
  problems: () => problems.splice(0).join('\t'),
};

for await (const line of readline.createInterface({input: process.stdin})) {
  const [name, argument] = line.split('\t');
  let answer;
  try {
    answer = `ok ${(await commands[name](argument)) ?? ''}`;
  } catch (error) {
    answer = `failed ${error.message} The page says: ${await page.innerText('body')} ${problems}`;
  }
  console.log(answer.replaceAll('\n', ' '));
}
await browser.close();
process.exit();
