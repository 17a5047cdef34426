package dev.cairn.base.env;

/// The environment of a process: time, randomness, files and threads.
public record Env(Clock clock, RandomSource random, Disk disk, Loops loops) {}
