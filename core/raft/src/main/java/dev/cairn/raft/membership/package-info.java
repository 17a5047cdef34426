/// Group membership and conf changes. [dev.cairn.raft.membership.ChangeCalculator] is a pure
/// function from a configuration and a change to the next configuration or a rejection. The parent
/// package decides when changes are proposed and applied.
@NullMarked
package dev.cairn.raft.membership;

import org.jspecify.annotations.NullMarked;
