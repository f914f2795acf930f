package dev.rondo.server.command.cluster;

import dev.rondo.cluster.repair.antientropy.RepairStatus;
import java.util.function.Supplier;

/**
 * Shows and starts this node's anti-entropy.
 *
 * @param status its state
 * @param begin starts a comparison of everything
 */
public record RepairControl(Supplier<RepairStatus> status, Runnable begin) {}
