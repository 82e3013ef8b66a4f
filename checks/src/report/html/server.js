"use strict";
// The server answers a request with 202 and its progress for as long as the search runs, and ends
// a search that no page asks for.
async function awaited(address, signal, onProgress) {
  for (;;) {
    const answer = await fetch(address, { signal, headers: { Accept: "application/json" } });
    if (answer.status !== 202) return answer;
    onProgress(await answer.text());
  }
}

async function result(address, signal, onProgress = () => {}) {
  const answer = await awaited(address, signal, onProgress);
  if (!answer.ok) throw new Error(await answer.text());
  return answer.json();
}
