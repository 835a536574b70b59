/** Follows the security procedures of the Helm chart's guide on a real Kubernetes cluster. */
import { expect, test } from 'vitest';
import { startLoad } from '../support/deploy/kubernetes-load.ts';
import { KubernetesRelease, poll, requireKubernetes } from '../support/deploy/kubernetes-release.ts';

const pods = ['tidelog-0', 'tidelog-1', 'tidelog-2'];

test('a secured cluster keeps accepting writes while its secrets are rotated', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.follow('Certificate');
  await release.follow('Users');
  await release.follow('Secured installation');
  await poll(() => release.tidelog('doctor')).toBeDefined();
  await release.follow('Certificate', { block: 1 });
  await expectCertificate(release);
  // The load must trust both CAs.
  await release.follow('Rotating the CA', { block: 0 });
  const load = await startLoad(release);

  await load.during('the CA rotation', async () => {
    const before = await release.podIds();
    await release.follow('Rotating the CA', { block: 1 });
    await expectCertificate(release);
    await expect(release.shell('openssl verify -CAfile old-ca.crt tls.crt')).rejects.toThrow('local issuer');
    expect(await release.podIds()).toEqual(before);
  });
  await load.during('the rejected changes', () => rejectIncompatibleSecurity(release));
  await load.during('the password rotation', async () => {
    const old = await release.shell(`sed -n 's/^tidelog=//p' users`);
    await release.follow("Rotating the nodes' password");
    const credentials = `echo sasl.username=tidelog; echo sasl.password=${old}`;
    const properties = `<(cat /etc/tidelog/config/client.properties; ${credentials})`;
    const asOldUser = `exec tidelog-0 -- bash -c 'tidelog brokers list --command-config ${properties}'`;
    await expect(release.kubectl(asOldUser)).rejects.toThrow(/SASL authentication .* failed/);
  });
  await load.verify();
});

test('TLS and SASL can be enabled on an existing release', requireKubernetes, async () => {
  await using release = new KubernetesRelease();
  await release.install();
  const plaintextLoad = await startLoad(release, 'plaintext');
  await release.follow('Certificate', { placeholders: { 'kubectl create namespace streaming': '' } });
  await release.follow('Users');
  await expect(release.upgrade()).rejects.toThrow('The upgrade was rejected');
  await plaintextLoad.stop();

  await release.follow('Securing an existing release');
  const securedLoad = await startLoad(release, 'secured');
  const withoutSecurity = 'tls.secretName=,sasl.secretName=,authorization.enabled=false';
  await expect(release.upgrade(withoutSecurity)).rejects.toThrow('networkPolicy.clients must be set');
  const withoutPolicy = `${withoutSecurity},networkPolicy.enabled=false`;
  await expect(release.upgrade(withoutPolicy)).rejects.toThrow('The upgrade was rejected');
  await plaintextLoad.verify();
  await securedLoad.verify();
});

/** With each of these changes, a restarted node and the running nodes would not accept each other. */
async function rejectIncompatibleSecurity(release: KubernetesRelease): Promise<void> {
  await expect(release.upgrade('sasl.mechanisms={PLAIN,SCRAM-SHA-512}')).rejects.toThrow('The upgrade was rejected');
  await expect(release.upgrade('sasl.mechanisms={PLAIN}')).rejects.toThrow('must include SCRAM-SHA-512');
  await expect(release.upgrade('sasl.nodeUser=admin')).rejects.toThrow('still authenticates as tidelog');
  await release.kubectl('exec -i tidelog-0 -- tidelog security users set guest <<<guest-password');
  await release.kubectl('create secret generic guests --from-literal=users=guest=guest-password');
  const asGuest = 'sasl.secretName=guests,sasl.nodeUser=guest,sasl.standbyNodeUser=tidelog';
  await expect(release.upgrade(asGuest)).rejects.toThrow(/CLUSTER_AUTHORIZATION_FAILED.*The upgrade was rejected/s);
}

/** Waits until each pod presents the certificate in `tls.crt`. */
async function expectCertificate(release: KubernetesRelease): Promise<void> {
  const serial = await release.shell('openssl x509 -in tls.crt -noout -serial');
  const printSerial = `const socket = tls.connect({ port: 9092, rejectUnauthorized: false }, () => {
    console.log("serial=" + socket.getPeerCertificate().serialNumber);
    socket.destroy();
  })`;
  for (const pod of pods) await poll(() => release.kubectl(`exec ${pod} -- node -e '${printSerial}'`)).toBe(serial);
}
