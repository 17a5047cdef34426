/// Scenario tests of Raft, each scripted on a `Cluster`. The simulation covers unscripted cases.
@NullMarked
package dev.cairn.raft.story;

import org.jspecify.annotations.NullMarked;
