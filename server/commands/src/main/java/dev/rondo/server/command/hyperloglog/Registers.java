package dev.rondo.server.command.hyperloglog;

/**
 * The registers of a HyperLogLog: {@value #COUNT} numbers, each the longest run of zeros seen, plus
 * one, among the hashes of a share of the elements. Not thread-safe.
 */
sealed interface Registers permits SparseRegisters, DenseRegisters {
  /** How many bits of a hash choose the register. */
  int INDEX_BITS = 14;

  int COUNT = 1 << INDEX_BITS;

  /** How many bits of a hash are left to count zeros in. */
  int RUN_BITS = Long.SIZE - INDEX_BITS;

  /** The error for registers that cannot be decoded. */
  String CORRUPTED = "INVALIDOBJ Corrupted HLL object detected";

  /** The encoding byte of the header. */
  int encoding();

  /** The encoded registers that follow the header; must not be changed. */
  byte[] bytes();

  /**
   * The value of each register, in a new array.
   *
   * @throws dev.rondo.server.command.CommandException if the bytes cannot be decoded
   */
  byte[] values();
}
