@NullMarked
package dev.cairn.pd.member;

import org.jspecify.annotations.NullMarked;
