package dev.rondo.storage.engine;

/** The file that tells every release whether it may open a data directory. */
public interface FormatFile {
  /** For a store without a directory, whose format is only in its table. */
  FormatFile NONE = format -> format;

  /** Raises the format durably, unless it is that high already. Returns the file's format. */
  int raiseTo(int format);
}
