// Opens the log that a message names, adds a record, and keeps the log until the next message.
// Answers with the outcome.
//
//   node log-holder.js URL_OF_THE_RUNTIME
const { fileStorage } = await import(process.argv[2]);

let storage;
process.on('message', async ({ path }) => {
  await storage?.close();
  storage = path === undefined ? undefined : fileStorage(path);
  try {
    const records = await storage?.read();
    await storage?.append(process.pid);
    process.send(records === undefined ? 'closed' : `holds ${records.length}`);
  } catch (error) {
    process.send(error.code === 'FL703' ? 'refused' : error.message);
  }
});
process.send('ready');
