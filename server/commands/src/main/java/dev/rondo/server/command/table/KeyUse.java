package dev.rondo.server.command.table;

import java.util.List;

/**
 * A key in a call, and how it is accessed.
 *
 * @param position its index among the arguments
 * @param flags in Redis's words and order, see {@link KeySpec}
 */
public record KeyUse(int position, List<String> flags) {}
