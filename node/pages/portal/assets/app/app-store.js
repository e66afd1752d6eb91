// What the authenticator keeps on the device. Its keys can sign, but no script can read them.

/** @typedef {{kind: "phone", id: string, name: string, key: CryptoKey, publicKey: string}} Phone */
/** @typedef {{kind: "code", id: string, name: string, key: CryptoKey, digits: number, periodS: number}} Generator */
/** @typedef {Phone | Generator} Entry */

/**
 * Resolves once the work is on disk: a key must be there before the server relies on it.
 * @template T
 * @param {IDBTransactionMode} mode
 * @param {(store: IDBObjectStore) => IDBRequest<T>} work
 * @returns {Promise<T>}
 */
function within(mode, work) {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open("authenticator", 1);
    opening.addEventListener("upgradeneeded", () => opening.result.createObjectStore("entries", { keyPath: "id" }));
    opening.addEventListener("error", () => reject(opening.error));
    opening.addEventListener("success", () => {
      try {
        const transaction = opening.result.transaction("entries", mode, { durability: "strict" });
        const request = work(transaction.objectStore("entries"));
        transaction.addEventListener("complete", () => resolve(request.result));
        transaction.addEventListener("abort", () => reject(transaction.error));
      } catch (error) {
        reject(error);
      }
      opening.result.close();
    });
  });
}

/** @returns {Promise<Entry[]>} */
export const entries = () => within("readonly", (store) => store.getAll());

export const phones = async () => (await entries()).filter((entry) => entry.kind === "phone");

/** @param {Entry} entry */
export async function save(entry) {
  await within("readwrite", (store) => store.put(entry));
  // Asks the browser not to clear the keys away when it needs room.
  void navigator.storage?.persist?.();
}

/** @param {Entry} entry */
export const remove = (entry) => within("readwrite", (store) => store.delete(entry.id));
