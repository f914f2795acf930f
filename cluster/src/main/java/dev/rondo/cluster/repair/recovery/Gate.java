package dev.rondo.cluster.repair.recovery;

import dev.rondo.cluster.network.transport.ClockMessages;
import dev.rondo.cluster.network.transport.FlushMessages;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.RecoveryMessages;
import dev.rondo.cluster.network.transport.RegionMessages;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.network.transport.UndoMessages;
import dev.rondo.cluster.network.transport.WriteMessages;

/** Which requests a recovering node refuses: all but those that cannot count its copy. */
public final class Gate {
  private Gate() {}

  /**
   * Whether a request is refused. That includes hints and repairs: merged with a row that the other
   * replicas have purged, they would keep it alive.
   */
  public static boolean stops(Recovery recovery, Message.Request request) {
    return request instanceof RegionMessages.Envelope outer
        ? recovery.isRecoveringInRegion() && counts(outer.request())
        : recovery.isRecovering() && counts(request);
  }

  private static boolean counts(Message.Request request) {
    return !(request instanceof RecoveryMessages.RollbackCounter
        || request instanceof RecoveryMessages.Recover
        || request instanceof ReadMessages.ReadRanges // follows a read or a write that was allowed
        || request instanceof ForwardMessages.ForwardBatch // commands use the replicas that count
        || request instanceof ForwardMessages.ForwardRenewal
        || request instanceof WriteMessages.CloseRecords // the sender hides rows until the answer
        || request instanceof RelayMessages.Relay // the message meets its last node's gate
        || request instanceof ClockMessages.Clock
        || request instanceof RegionMessages.AskReport
        || request instanceof RegionMessages.CompareSlots // only a node that counts is asked
        || request instanceof FlushMessages.DrainForFlush
        || request instanceof FlushMessages.HoldForFlush
        || request instanceof FlushMessages.ApplyFlush
        || request instanceof FlushMessages.EndFlush
        || request instanceof FlushMessages.AskFlushState
        || request instanceof UndoMessages.Undo // rows of an earlier flush are not affected
        || request instanceof RingMessages.HandOver
        || request instanceof RingMessages.TopologyUpdate);
  }
}
