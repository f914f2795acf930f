package dev.rondo.storage.compression;

import java.io.IOException;
import java.util.Map;

/** Where the dictionaries of a store are kept. For one thread at a time. */
public interface DictionaryFiles {
  /** The content of each dictionary that is intact, by its id. Changes nothing. */
  Map<Integer, byte[]> load() throws IOException;

  /** Stores a dictionary, or repairs it. It is durable when the call returns. */
  void save(int id, byte[] content) throws IOException;

  void delete(int id) throws IOException;
}
