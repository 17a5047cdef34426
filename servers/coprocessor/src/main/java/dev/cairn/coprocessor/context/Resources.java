package dev.cairn.coprocessor.context;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Dice;

/// What the store lends to one request.
public record Resources(Clock clock, Dice dice, MemoryBudget memory, StopCheck stop) {}
