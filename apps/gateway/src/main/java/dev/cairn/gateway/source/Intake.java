package dev.cairn.gateway.source;

import dev.cairn.gateway.storage.GatewayClock;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.SourceStates;
import dev.cairn.gateway.storage.Tally;
import java.util.function.Consumer;

/// The parts of the gateway that a source uses.
///
/// @param onFatal takes a bug, and ends the process
public record Intake(
    Inbox inbox,
    Tally tally,
    GatewayClock clock,
    SourceStates states,
    Consumer<Throwable> onFatal) {}
