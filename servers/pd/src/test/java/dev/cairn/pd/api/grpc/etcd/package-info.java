@NullMarked
package dev.cairn.pd.grpc.etcd;

import org.jspecify.annotations.NullMarked;
