/// PD's metadata: a small ordered map behind the interfaces [dev.cairn.pd.meta.MetaView] and
/// [dev.cairn.pd.meta.MetaStore]. The rest of PD accesses storage only through them, and Raft
/// replicates the map to all members. [dev.cairn.pd.meta.MetaKeys] lists the keys.
@NullMarked
package dev.cairn.pd.meta;

import org.jspecify.annotations.NullMarked;
