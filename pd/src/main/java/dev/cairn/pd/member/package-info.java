/// PD's members: their ids, names and URLs, and the cluster id.
@NullMarked
package dev.cairn.pd.member;

import org.jspecify.annotations.NullMarked;
