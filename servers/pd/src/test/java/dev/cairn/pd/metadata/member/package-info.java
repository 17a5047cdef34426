@NullMarked
package dev.cairn.pd.metadata.member;

import org.jspecify.annotations.NullMarked;
