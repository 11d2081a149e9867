// What a reader does on the page, with the mouse and the menus.

/** Moves a server to a side, from 0, by dragging it across the cut. */
export async function drag(page, server, side) {
  const button = page.getByRole('button', { name: new RegExp(`^${server}\\b`) }).first();
  await button.scrollIntoViewIfNeeded(); // the mouse reaches only the visible part of the page
  const from = await button.boundingBox();
  const to = await page.locator(`.verdict[data-side="${side}"]`).boundingBox();
  await page.mouse.move(from.x + from.width / 2, from.y + from.height / 2);
  await page.mouse.down();
  await page.mouse.move(to.x + to.width / 2, from.y + from.height / 2, { steps: 4 });
  await page.mouse.up();
}

/** Cuts the network in two, or mends it. */
export async function cut(page) {
  await page.locator('#mend').click();
}

/** Stops time and goes to an instant, in seconds. */
export async function seek(page, seconds) {
  await page.locator('#scrubber').fill(String(seconds));
}

/** Goes to the next event that says something. */
export async function next(page, text) {
  for (let i = 0; i < 60 && !(await said(page)).includes(text); i++) await page.keyboard.press('.');
}

/** Returns the sentence below the stage. */
export async function said(page) {
  return (await page.locator('#say').textContent()).replaceAll('\u00a0', ' ');
}

/** Chooses what happens to the messages between a server and the others. @param {'in'|'out'} direction */
export async function trouble(page, server, direction, kind) {
  await openCard(page, server);
  await page.getByLabel('Direction').selectOption(direction);
  await page.getByLabel('What happens to them').selectOption(kind);
}

/** Opens the notes of a server, or the questions of a client. */
export async function openCard(page, name) {
  await page
    .getByRole('button', { name: new RegExp(`^${name}\\b`) })
    .first()
    .click();
}

/** Lets a client ask for something, by the words on its card. */
export async function ask(page, client, words) {
  await openCard(page, client);
  await page.locator('#card').getByRole('button', { name: words }).click();
}
