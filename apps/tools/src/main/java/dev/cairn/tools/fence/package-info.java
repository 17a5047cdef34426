/// Sets and removes the write fences of a cluster, for a standby and for `cairn ctl fence`. Start
/// with [WriteFences].
@NullMarked
package dev.cairn.tools.fence;

import org.jspecify.annotations.NullMarked;
