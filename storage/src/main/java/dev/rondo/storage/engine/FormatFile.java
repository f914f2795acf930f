package dev.rondo.storage.engine;

/** The file that tells every release whether it may open a data directory. */
public interface FormatFile {
  /** Raises the format durably, unless it is that high already. Returns the file's format. */
  int raiseTo(int format);
}
