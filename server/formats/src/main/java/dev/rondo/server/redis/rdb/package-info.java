/**
 * Redis's DUMP payload: one value as in an RDB file, with the RDB version and a checksum.
 *
 * <pre>
 * type (1 byte) | value, encoded as its type requires | RDB version (2 bytes, little-endian) | CRC64 of all before (8, LE)
 * </pre>
 *
 * <p>{@link dev.rondo.server.redis.rdb.RdbPayload} adds and checks version and checksum. {@link
 * dev.rondo.server.redis.rdb.RdbWriter} and {@link dev.rondo.server.redis.rdb.RdbReader} handle
 * lengths and strings. {@link dev.rondo.server.redis.rdb.RdbCollections} and {@link
 * dev.rondo.server.redis.rdb.PackedReader} handle collections; {@link
 * dev.rondo.server.redis.rdb.RdbStreamReader}, {@link dev.rondo.server.redis.rdb.RdbStreamWriter}
 * and {@link dev.rondo.server.redis.rdb.PackedWriter} streams; {@link
 * dev.rondo.server.redis.rdb.Lzf} and {@link dev.rondo.server.redis.rdb.Crc64} are the algorithms
 * they use.
 *
 * <p>{@link dev.rondo.server.redis.rdb.DumpFile} reads whole RDB files, and {@link
 * dev.rondo.server.redis.rdb.DumpWriter} writes them.
 *
 * <p>All other functions are pure. Payloads come from clients, so reading one allocates no more
 * memory than a valid payload of its size needs.
 *
 * <p>In this module it may use {@code syntax}.
 */
@NullMarked
package dev.rondo.server.redis.rdb;

import org.jspecify.annotations.NullMarked;
