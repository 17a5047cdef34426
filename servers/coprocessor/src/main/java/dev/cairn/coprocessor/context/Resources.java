package dev.cairn.coprocessor.context;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.RandomSource;

/// What the store lends to one request.
public record Resources(Clock clock, RandomSource random, MemoryBudget memory, StopCheck stop) {}
