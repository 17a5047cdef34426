/// The protobuf form of the Region types in [dev.cairn.engine.replicated], which stores and PD
/// share. No other package of this module uses protobuf.
@NullMarked
package dev.cairn.engine.metapb;

import org.jspecify.annotations.NullMarked;
