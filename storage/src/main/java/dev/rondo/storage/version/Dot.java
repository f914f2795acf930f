package dev.rondo.storage.version;

/**
 * The name of one write: the node that coordinated it, that node's counter for the key, and when it
 * was in hybrid logical time (Preguiça et al., "Dotted Version Vectors").
 *
 * @param actor one of the coordinating node's names in vector clocks
 * @param counter higher than that of the actor's earlier writes to this key; from 1
 * @param hybridTime the {@link HybridClock} reading of the write; breaks ties between siblings only
 */
public record Dot(long actor, long counter, long hybridTime) {}
