name: kind
description: Starts a Kubernetes cluster with three workers and the Tidelog image, for the Kubernetes tests.
runs:
  using: composite
  steps:
    - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
      with: { cluster_name: kind, config: .github/actions/kind/cluster.yml }
    - shell: bash
      run: |
        docker build -f deploy/Dockerfile -t tidelog:local .
        echo 'FROM tidelog:local' | docker build --label other=true -t tidelog:other -
        kind load docker-image tidelog:local tidelog:other
        kubectl patch storageclass standard -p '{"allowVolumeExpansion":true}'
        # Cache the names of the cluster for 30 seconds too. kubeadm exempts them.
        kubectl -n kube-system get configmap coredns -o yaml | sed -E '/disable (success|denial)/d' | kubectl replace -f -
        kubectl -n kube-system rollout restart deployment/coredns
        kubectl -n kube-system rollout status deployment/coredns
        echo "KUBECONFIG=$HOME/.kube/config" >>"$GITHUB_ENV"
        echo TIDELOG_KUBERNETES_IMAGE=tidelog:local >>"$GITHUB_ENV"
        echo TIDELOG_KUBERNETES_OTHER_IMAGE=tidelog:other >>"$GITHUB_ENV"
        echo 'TIDELOG_KUBERNETES_KILL_NODE=docker kill' >>"$GITHUB_ENV"
        echo 'TIDELOG_KUBERNETES_START_NODE=docker start' >>"$GITHUB_ENV"
