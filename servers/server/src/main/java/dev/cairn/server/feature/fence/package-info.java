/// Enforces the write fences that PD records. [dev.cairn.server.feature.fence.FencedRpcs] lists the
/// requests that a fence refuses, and `docs/internals/write-fence.md` explains the design.
@NullMarked
package dev.cairn.server.feature.fence;

import org.jspecify.annotations.NullMarked;
