/// PD's members: their ids, names and URLs, the cluster id, and how they find each other
/// ([dev.cairn.pd.metadata.member.PeerLocator]).
@NullMarked
package dev.cairn.pd.metadata.member;

import org.jspecify.annotations.NullMarked;
