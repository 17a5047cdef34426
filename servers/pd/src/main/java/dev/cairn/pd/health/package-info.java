/// Store health checks: every few seconds PD tests whether it can reach each store, receives its
/// heartbeats, and finds it overloaded.
@NullMarked
package dev.cairn.pd.health;

import org.jspecify.annotations.NullMarked;
