@NullMarked
package dev.cairn.pd.etcd;

import org.jspecify.annotations.NullMarked;
